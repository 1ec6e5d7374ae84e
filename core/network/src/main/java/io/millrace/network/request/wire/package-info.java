/// The primitive types of Kafka's protocol, for requests that are read and responses that are
/// written without its message classes. [ForeignProtocol] names what speaks another protocol.
@NullMarked
package io.millrace.network.request.wire;

import org.jspecify.annotations.NullMarked;
