/// The optional lease that lets at most one cluster of a link acknowledge writes; see [Lease].
@NullMarked
package io.millrace.linking.lease;

import org.jspecify.annotations.NullMarked;
