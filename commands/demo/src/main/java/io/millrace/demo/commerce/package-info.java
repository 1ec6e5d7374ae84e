/// `millrace demo commerce`: runs `examples/commerce` with real servers, kills them in turn, and
/// audits the result.
@NullMarked
package io.millrace.demo.commerce;

import org.jspecify.annotations.NullMarked;
