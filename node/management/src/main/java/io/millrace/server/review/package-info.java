/// Reviews changes in a node: gathers their facts, checks consent in Kafka's admin APIs, and serves
/// the `change` operation.
@NullMarked
package io.millrace.server.review;

import org.jspecify.annotations.NullMarked;
