/// The bill of materials and the third-party licences of the packages. Only the build runs this.
@NullMarked
package io.millrace.artifacts.licenses;

import org.jspecify.annotations.NullMarked;
