/// Several clusters in one virtual world, connected by cluster links.
@NullMarked
package io.millrace.simulation.link;

import org.jspecify.annotations.NullMarked;
