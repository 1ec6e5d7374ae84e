/// Reviews changes in a node: gathers their facts, checks consent in Kafka's admin APIs, and serves
/// the `change` operation.
@NullMarked
package io.millrace.management.review;

import org.jspecify.annotations.NullMarked;
