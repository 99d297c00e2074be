/**
 * TLS credentials for every port: loads keys and certificates, follows their files, reads the name in a certificate, and explains failed
 * handshakes. All cryptography is the JDK's. Also creates files that only their owner can read. Any thread.
 */
@NullMarked
package io.balsa.internal.security;

import org.jspecify.annotations.NullMarked;
