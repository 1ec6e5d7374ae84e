/// The parts of the local broker and cluster that links use.
@NullMarked
package io.millrace.linking.host;

import org.jspecify.annotations.NullMarked;
