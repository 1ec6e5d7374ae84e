package io.millrace.cli.cdc.plugin;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;

/// A Debezium connector whose task runs inside a [CaptureTask].
public abstract class CaptureConnector extends SourceConnector {
  static final String DELEGATE_TASK = "millrace.task.class";

  private final SourceConnector delegate;

  CaptureConnector(String delegateClass) {
    delegate = instantiate(delegateClass, SourceConnector.class);
  }

  static <T> T instantiate(String name, Class<T> type) {
    try {
      return Class.forName(name).asSubclass(type).getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new ConnectException("the plug-in has no usable " + name, e);
    }
  }

  @Override
  public void start(Map<String, String> config) {
    delegate.initialize(context());
    delegate.start(config);
  }

  @Override
  public Class<? extends Task> taskClass() {
    return CaptureTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    Map<String, String> config = new HashMap<>(delegate.taskConfigs(maxTasks).getFirst());
    config.put(DELEGATE_TASK, delegate.taskClass().getName());
    return List.of(config);
  }

  @Override
  public void stop() {
    delegate.stop();
  }

  @Override
  public ConfigDef config() {
    return delegate.config();
  }

  @Override
  public Config validate(Map<String, String> config) {
    return delegate.validate(config);
  }

  @Override
  public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> config) {
    return delegate.exactlyOnceSupport(config);
  }

  @Override
  public boolean alterOffsets(
      Map<String, String> config, Map<Map<String, ?>, Map<String, ?>> offsets) {
    return delegate.alterOffsets(config, offsets);
  }

  @Override
  public String version() {
    return delegate.version();
  }
}
