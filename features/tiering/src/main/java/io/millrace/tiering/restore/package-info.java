/// Reviews a restore of topics from the tier store, before it fences their owner (decision 45).
@NullMarked
package io.millrace.tiering.restore;

import org.jspecify.annotations.NullMarked;
