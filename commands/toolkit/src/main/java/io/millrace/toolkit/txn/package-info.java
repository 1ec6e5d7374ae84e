/// Finds open and hanging transactions.
@NullMarked
package io.millrace.toolkit.txn;

import org.jspecify.annotations.NullMarked;
