/// An object store in virtual time, and what goes wrong with it.
@NullMarked
package io.millrace.simulation.bucket;

import org.jspecify.annotations.NullMarked;
