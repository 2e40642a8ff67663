package io.stele.transport.tls;

import java.time.Instant;

/**
 * When a certificate that is in use expires.
 *
 * @param use {@code server}, {@code client} or {@code ca}, with the prefix {@code peer-} for peer traffic; or
 *     "user", for a certificate with which a client has connected
 * @param file the file that holds it; empty for a user's
 * @param subject its distinguished name
 * @param serial its serial number in hexadecimal
 * @param notAfter the end of its validity
 */
public record CertificateExpiry(String use, String file, String subject, String serial, Instant notAfter) {}
