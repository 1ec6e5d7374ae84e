/// TLS on Netty's channels, and the bounds of what a handshake may cost.
@NullMarked
package io.millrace.runtime.real.tls;

import org.jspecify.annotations.NullMarked;
