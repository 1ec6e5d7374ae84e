/// Runs the management API on a broker. Features add operations to the [OperationRegistry]. Every
/// transport calls them through the [OperationDispatcher], which authorizes, limits and audits.
@NullMarked
package io.millrace.spi.management;

import org.jspecify.annotations.NullMarked;
