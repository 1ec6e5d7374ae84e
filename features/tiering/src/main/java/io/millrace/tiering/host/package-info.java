/// What all parts of tiered storage share on one broker: settings, threads, the store and counters.
@NullMarked
package io.millrace.tiering.host;

import org.jspecify.annotations.NullMarked;
