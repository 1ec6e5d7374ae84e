/// The durable history of each link, and the function that extends it. Nothing here does I/O.
@NullMarked
package io.millrace.linking.ledger;

import org.jspecify.annotations.NullMarked;
