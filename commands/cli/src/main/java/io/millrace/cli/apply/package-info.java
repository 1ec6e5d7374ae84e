/// `millrace apply` and `millrace export`.
@NullMarked
package io.millrace.cli.apply;

import org.jspecify.annotations.NullMarked;
