/// Records and logs when and why groups rebalance.
@NullMarked
package io.millrace.coordination.group.rebalance;

import org.jspecify.annotations.NullMarked;
