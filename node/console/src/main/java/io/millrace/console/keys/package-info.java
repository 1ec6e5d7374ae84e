/// Which keys make a partition hot, and what would help.
@NullMarked
package io.millrace.console.keys;

import org.jspecify.annotations.NullMarked;
