/// A small certificate authority, and the inspection of certificates in use.
///
/// An authority is a directory with the trusted certificate `ca.pem` and its key `ca-key.pem`. Each
/// issued certificate is stored there with its key, in one PEM file that Kafka and OpenSSL accept.
/// The JDK's `keytool` generates them. Only the owner can read files with a key.
@NullMarked
package io.millrace.toolkit.cert;

import org.jspecify.annotations.NullMarked;
