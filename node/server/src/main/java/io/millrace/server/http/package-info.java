/// The HTTP routes of every node: `/metrics`, `/livez`, `/readyz` and `/syncz`.
///
/// Outside the deterministic core: a scrape blocks a virtual thread of its own.
@NullMarked
package io.millrace.server.http;

import org.jspecify.annotations.NullMarked;
