package io.balsa.server.admin;

import io.balsa.config.ReferenceKeys;

class AdminReferenceKeysTest extends ReferenceKeys {}
