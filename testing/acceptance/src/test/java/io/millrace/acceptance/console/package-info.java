/// The web console of a real node, asked as its pages ask.
@org.jspecify.annotations.NullMarked
package io.millrace.acceptance.console;
