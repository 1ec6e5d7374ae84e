/// A long run that checks that the resource use of nodes stays level.
@NullMarked
package io.millrace.acceptance.soak;

import org.jspecify.annotations.NullMarked;
