/// How the console talks to the cluster: Kafka's own clients, with the node's credentials. Whoever
/// uses them for a visitor asks for the visitor's rights first.
@NullMarked
package io.millrace.console.access;

import org.jspecify.annotations.NullMarked;
