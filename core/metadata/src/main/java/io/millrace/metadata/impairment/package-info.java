/// How brokers report impaired log directories, and how the controller compares them.
@NullMarked
package io.millrace.metadata.impairment;

import org.jspecify.annotations.NullMarked;
