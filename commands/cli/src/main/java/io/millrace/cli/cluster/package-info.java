/// `millrace cluster`: starts and stops a local cluster, and injects faults.
@NullMarked
package io.millrace.cli.cluster;

import org.jspecify.annotations.NullMarked;
