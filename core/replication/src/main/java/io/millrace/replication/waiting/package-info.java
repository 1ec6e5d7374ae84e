/// Requests that wait for a partition: fetches until there is more to read, and produce requests
/// until their records are acknowledged.
@NullMarked
package io.millrace.replication.waiting;

import org.jspecify.annotations.NullMarked;
