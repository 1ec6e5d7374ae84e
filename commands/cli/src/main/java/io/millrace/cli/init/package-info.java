/// `millrace cluster init`: writes the files of a cluster that runs on other hosts. The `cert`
/// commands that rewrite those files are here too.
@NullMarked
package io.millrace.cli.init;

import org.jspecify.annotations.NullMarked;
