package io.balsa.redis;

import io.balsa.config.ReferenceKeys;

class ServerReferenceKeysTest extends ReferenceKeys {}
