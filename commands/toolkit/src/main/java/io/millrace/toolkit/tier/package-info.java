/// Reads and verifies an object store, and restores its topics into a cluster.
@NullMarked
package io.millrace.toolkit.tier;

import org.jspecify.annotations.NullMarked;
