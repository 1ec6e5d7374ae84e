/// The list of features that real and simulated nodes share.
@NullMarked
package io.millrace.config.builtin;

import org.jspecify.annotations.NullMarked;
