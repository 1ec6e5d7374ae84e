/// Bounds the state that clients can create, and attributes it to its creators.
@NullMarked
package io.millrace.runtime.budget;

import org.jspecify.annotations.NullMarked;
