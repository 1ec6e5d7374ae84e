/// Rows about tiered storage. The store is a folder on the brokers' own disk.
@NullMarked
package io.millrace.benchmark.tier;

import org.jspecify.annotations.NullMarked;
