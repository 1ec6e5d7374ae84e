/// The trash of a broker's log directories: records that were removed by a change and can be
/// restored.
///
/// Each item is a `-stray` folder with a note and with segments that were moved or hard-linked
/// there. Locks are taken in this order: a log's guard, an item, the list of items.
@NullMarked
package io.millrace.trash;

import org.jspecify.annotations.NullMarked;
