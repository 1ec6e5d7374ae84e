/// `millrace group`: consumer groups, their lag and their committed offsets.
@NullMarked
package io.millrace.cli.group;

import org.jspecify.annotations.NullMarked;
