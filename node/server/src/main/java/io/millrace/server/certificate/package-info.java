/// A running node's revocations, and the supervision of the certificates that it uses and sees.
@NullMarked
package io.millrace.server.certificate;

import org.jspecify.annotations.NullMarked;
