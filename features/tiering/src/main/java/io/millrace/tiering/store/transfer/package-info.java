/// How requests reach any store: a few at a time, at a limited rate, each with a deadline.
@NullMarked
package io.millrace.tiering.store.transfer;

import org.jspecify.annotations.NullMarked;
