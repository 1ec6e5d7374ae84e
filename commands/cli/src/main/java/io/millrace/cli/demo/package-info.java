/// `millrace demo`: the options and reports of the demos.
@NullMarked
package io.millrace.cli.demo;

import org.jspecify.annotations.NullMarked;
