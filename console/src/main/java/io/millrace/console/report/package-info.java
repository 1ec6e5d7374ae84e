/// What only a broker knows of itself, and how a console asks all brokers for it.
///
/// Every broker has a [Reporter], with or without a console of its own. [Reports] asks by
/// DescribeConfigs for the topic `/report/KIND`, a name that no topic can have. That takes the
/// right CLUSTER_ACTION.
///
/// A report is lines of words. A later version may add words at the end of a line.
@NullMarked
package io.millrace.console.report;

import org.jspecify.annotations.NullMarked;
