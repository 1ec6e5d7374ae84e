/// System calls of Linux that Java lacks.
@NullMarked
package io.millrace.runtime.real.kernel;

import org.jspecify.annotations.NullMarked;
