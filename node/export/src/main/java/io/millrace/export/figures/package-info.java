/// Snapshots of a node's metrics, and the rates and quantiles between two snapshots.
@NullMarked
package io.millrace.export.figures;

import org.jspecify.annotations.NullMarked;
