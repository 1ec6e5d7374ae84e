/// What the pages tell of the cluster: is anything wrong, who lags, which topics and brokers there
/// are.
@NullMarked
package io.millrace.console.cluster;

import org.jspecify.annotations.NullMarked;
