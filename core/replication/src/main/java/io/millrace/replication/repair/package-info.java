/// Corrupt ranges of logs are written again with the bytes that another replica has.
@NullMarked
package io.millrace.replication.repair;

import org.jspecify.annotations.NullMarked;
