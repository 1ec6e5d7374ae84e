package io.millrace.export.jmx;

import java.util.Map;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.ReflectionException;

/// An MBean with read-only attributes and no operations. Thread-safe.
final class Bean implements DynamicMBean {

  /// Kafka's MBean classes. Some collectors select MBeans by class name, or put it into their keys.
  enum Kind {
    GAUGE("com.yammer.metrics.reporting.JmxReporter$Gauge"),
    METER("com.yammer.metrics.reporting.JmxReporter$Meter"),
    HISTOGRAM("com.yammer.metrics.reporting.JmxReporter$Histogram"),
    GROUP("org.apache.kafka.common.metrics.JmxReporter$KafkaMbean"),
    APP_INFO("org.apache.kafka.common.utils.internals.AppInfoParser$AppInfo");

    private final String className;

    Kind(String className) {
      this.className = className;
    }

    /// The declared type. Kafka's metric groups declare `double` whatever the value is.
    private String typeOf(Object value) {
      return switch (this) {
        case GAUGE -> Object.class.getName();
        case GROUP -> "double";
        case APP_INFO -> value.getClass().getName();
        case METER, HISTOGRAM ->
            switch (value) {
              case Long _ -> "long";
              case Double _ -> "double";
              default -> value.getClass().getName();
            };
      };
    }
  }

  /// The attributes must not be changed once a bean has them.
  record Values(Kind kind, Map<String, Object> attributes) {}

  private final Runnable beforeRead;
  private volatile Values values;

  /// @param beforeRead may block until the values have been replaced
  Bean(Values values, Runnable beforeRead) {
    this.values = values;
    this.beforeRead = beforeRead;
  }

  void replace(Values next) {
    values = next;
  }

  @Override
  public Object getAttribute(String name) throws AttributeNotFoundException {
    beforeRead.run();
    Object value = values.attributes.get(name);
    if (value == null) {
      throw new AttributeNotFoundException("No such attribute: " + name);
    }
    return value;
  }

  @Override
  public AttributeList getAttributes(String[] names) {
    beforeRead.run();
    Map<String, Object> attributes = values.attributes;
    AttributeList found = new AttributeList(names.length);
    for (String name : names) {
      if (attributes.get(name) instanceof Object value) {
        found.add(new Attribute(name, value));
      }
    }
    return found;
  }

  @Override
  public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
    throw new AttributeNotFoundException("Read-only attribute: " + attribute.getName());
  }

  @Override
  public AttributeList setAttributes(AttributeList attributes) {
    return new AttributeList();
  }

  @Override
  public Object invoke(String operation, Object[] arguments, String[] signature)
      throws ReflectionException {
    throw new ReflectionException(
        new NoSuchMethodException(operation), "No such operation: " + operation);
  }

  @Override
  public MBeanInfo getMBeanInfo() {
    Values now = values;
    MBeanAttributeInfo[] attributes =
        now.attributes.entrySet().stream()
            .map(it ->
                new MBeanAttributeInfo(
                    it.getKey(), now.kind.typeOf(it.getValue()), it.getKey(), true, false, false))
            .toArray(MBeanAttributeInfo[]::new);
    return new MBeanInfo(now.kind.className, "Kafka's metric", attributes, null, null, null);
  }
}
