package io.millrace.selection;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/// Excludes the test methods that belong to no selected part.
public final class PartFilter implements PostDiscoveryFilter {

  public PartFilter() {}

  @Override
  public FilterResult apply(TestDescriptor test) {
    return FilterResult.includedIf(
        Selection.OF_THIS_BUILD.isEmpty()
            || !(test.getSource().orElse(null) instanceof MethodSource method)
            || Selection.OF_THIS_BUILD.get().rowOf(method).isPresent());
  }
}
