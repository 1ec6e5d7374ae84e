/// The demos, one per subpackage. Each runs real processes, injects faults and verifies the result.
@NullMarked
package io.millrace.demo;

import org.jspecify.annotations.NullMarked;
