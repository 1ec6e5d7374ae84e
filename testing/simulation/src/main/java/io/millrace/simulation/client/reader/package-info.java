/// Consumers without a group, which read partitions from an offset of their own.
@NullMarked
package io.millrace.simulation.client.reader;

import org.jspecify.annotations.NullMarked;
