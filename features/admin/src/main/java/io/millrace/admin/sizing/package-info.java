/// The CPU model that `millrace size` applies and `millrace bench --set sizing` fits.
@NullMarked
package io.millrace.admin.sizing;

import org.jspecify.annotations.NullMarked;
