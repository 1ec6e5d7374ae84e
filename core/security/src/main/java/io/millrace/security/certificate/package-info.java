/// The revocation of certificates, and the checks that predict whether peers accept one.
///
/// A revoked certificate is refused twice. The trust manager fails a full handshake, so that the
/// peer gets a TLS alert. Connections also test their session before the first request and after
/// each change of the list, which covers resumed sessions, open connections, BoringSSL and
/// plug-ins.
@NullMarked
package io.millrace.security.certificate;

import org.jspecify.annotations.NullMarked;
