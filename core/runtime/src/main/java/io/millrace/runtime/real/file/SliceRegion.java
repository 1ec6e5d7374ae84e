package io.millrace.runtime.real.file;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.real.stall.MonitoredFile;
import io.netty.channel.DefaultFileRegion;
import java.io.IOException;

/// A part of a file for `sendfile`. Only [DefaultFileRegion] gets there; any other region would be
/// copied. Gives its reference to the file back when it was sent or dropped, instead of closing the
/// channel as its parent does.
public final class SliceRegion extends DefaultFileRegion {

  private final DiskFile file;
  private final Descriptor descriptor;

  /// @param file a [NioFile], monitored or not
  public SliceRegion(DiskFile file, long position, int length) throws IOException {
    Descriptor kept = ((NioFile) MonitoredFile.unwrap(file)).enterIfOpen();
    Descriptor open =
        kept != null ? kept : MonitoredFile.readRaw(file, raw -> ((NioFile) raw).enter());
    super(open.channel(), position, length);
    this.descriptor = open;
    this.file = file;
  }

  @Override
  protected void deallocate() {
    descriptor.leave();
    file.release();
  }
}
