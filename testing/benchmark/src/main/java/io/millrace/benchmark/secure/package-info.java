/// Rows about encryption, users and their rights. Each keeps a node of its own a broker, with
/// listeners that the brokers of the other rows do not have
/// ([io.millrace.benchmark.broker.SecuredNode]).
@NullMarked
package io.millrace.benchmark.secure;

import org.jspecify.annotations.NullMarked;
