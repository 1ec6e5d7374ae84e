/// Plans that change the settings of topics, brokers and groups, and client quotas.
@NullMarked
package io.millrace.admin.config;

import org.jspecify.annotations.NullMarked;
