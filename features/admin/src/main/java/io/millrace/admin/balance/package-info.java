/// Plans the placement of replicas and leaders, as pure functions of a
/// [io.millrace.admin.balance.Layout].
///
/// [io.millrace.admin.balance.Balancer] evens out a cluster and drains brokers. Equal layouts give
/// equal plans, and an executed plan leaves nothing to plan.
/// [io.millrace.admin.balance.Replacements] chooses brokers for lost replicas. The command line and
/// the active controller execute the plans.
@NullMarked
package io.millrace.admin.balance;

import org.jspecify.annotations.NullMarked;
