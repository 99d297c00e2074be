package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.Records;
import java.lang.invoke.MethodHandles;
import org.jspecify.annotations.Nullable;

/**
 * The form of a record. This class is only a template: {@link RecordComposer} defines a hidden copy of it for each record, so that the JIT
 * inlines the handles like code written for that record. A copy has no name, so it must have no lambda or nested class.
 */
final class RecordForm implements Form {
    private static final RecordComposer.Handles HANDLES = RecordComposer.handlesOf(MethodHandles.lookup());

    @Override
    public Form component(int position) {
        return HANDLES.components().get(position);
    }

    @Override
    public int componentCount() {
        return HANDLES.components().size();
    }

    @Override
    public int packedLength() {
        return HANDLES.packedLength();
    }

    @Override
    public void write(Object value, RowWriter out) {
        try {
            HANDLES.writer().invokeExact(out, value);
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
        if (!out.isSortKey() && !out.isStopped && !out.needsCheck) {
            check(value, out);
        }
    }

    private static void check(Object value, RowWriter out) {
        try {
            HANDLES.checker().invokeExact(out, value);
        } catch (RuntimeException rejectedByConstructor) {
            out.stop();
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
    }

    @Override
    public boolean overwrite(byte[] bytes, int offset, Object value, RowWriter checks) {
        checks.needsCheck = packedLength() == 0;
        try {
            HANDLES.overwriter().invokeExact(checks, value, bytes, offset);
        } catch (RuntimeException rejectedByConstructor) {
            return false;
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
        return !checks.needsCheck;
    }

    @Override
    public boolean canPatch(Object old, Object value, RowWriter checks) {
        checks.needsCheck = false;
        try {
            HANDLES.comparer().invokeExact(checks, value, old);
        } catch (RuntimeException rejectedByConstructor) {
            return false;
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
        return !checks.needsCheck;
    }

    @Override
    public long patch(byte[] bytes, int offset, Forms forms, Object value, long keyHash) {
        var patch = new RecordComposer.Patch(new RowReader(bytes, offset, forms), HANDLES.seed());
        try {
            HANDLES.patcher().invokeExact(patch, value);
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
        return patch.difference(keyHash);
    }

    @Override
    public Object read(RowReader in) {
        try {
            return packedLength() > 0
                    ? (Object) HANDLES.reader().invokeExact(in.bytes, in.skip(packedLength()))
                    : (Object) HANDLES.reader().invokeExact(in);
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
    }

    @Override
    public @Nullable Object readAt(byte[] bytes, int offset, Forms forms) {
        try {
            return packedLength() > 0
                    ? (Object) HANDLES.reader().invokeExact(bytes, offset)
                    : (Object) HANDLES.reader().invokeExact(new RowReader(bytes, offset, forms));
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
    }

    @Override
    public long hash(RowReader in) {
        try {
            return packedLength() > 0
                    ? (long) HANDLES.hasher().invokeExact(in.bytes, in.skip(packedLength()))
                    : (long) HANDLES.hasher().invokeExact(in);
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
    }

    @Override
    public long hashAt(byte[] bytes, int offset, Forms forms) {
        try {
            return packedLength() > 0
                    ? (long) HANDLES.hasher().invokeExact(bytes, offset)
                    : (long) HANDLES.hasher().invokeExact(new RowReader(bytes, offset, forms));
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
    }
}
