/// Which partitions this broker hosts: the table that requests look partitions up in, and where the
/// metadata places replicas.
@NullMarked
package io.millrace.replication.hosted;

import org.jspecify.annotations.NullMarked;
