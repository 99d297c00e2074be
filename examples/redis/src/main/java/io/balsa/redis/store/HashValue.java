package io.balsa.redis.store;

import io.balsa.redis.tree.Named;
import io.balsa.redis.tree.Visitor;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The fields of a hash and their values. */
final class HashValue extends Collected {
    private final Members<Field> fields;

    /** Neither array changes: a snapshot may read them. */
    record Field(byte[] name, byte[] value) implements Named {}

    HashValue() {
        this(new Members<>());
    }

    private HashValue(Members<Field> fields) {
        this.fields = fields;
    }

    @Override
    ValueType type() {
        return ValueType.HASH;
    }

    @Override
    int size() {
        return fields.size();
    }

    @Override
    HashValue copy() {
        HashValue copy = new HashValue(fields.copy());
        copy.countAs(this);
        return copy;
    }

    byte @Nullable [] get(Name name) {
        int at = fields.find(name);
        return at < 0 ? null : fields.get(at).value;
    }

    /** @return whether there was no such field */
    boolean put(Name name, byte[] value) {
        int at = fields.find(name);
        if (at < 0) {
            Field field = new Field(name.toByteArray(), value);
            fields.add(at, name, field);
            count(name, field, 1);
            return true;
        }
        Field old = fields.get(at);
        Field field = new Field(old.name, value);
        fields.replace(at, field);
        count(name, old, -1);
        count(name, field, 1);
        return false;
    }

    /** @return whether it was there */
    boolean remove(Name name) {
        int at = fields.find(name);
        if (at >= 0) {
            count(name, fields.remove(at), -1);
        }
        return at >= 0;
    }

    @Override
    Members<Field> named() {
        return fields;
    }

    void forEach(Visitor<Field> visitor) {
        fields.forEach(visitor);
    }

    private void count(Name name, Field field, int sign) {
        byte[] value = field.value;
        contentHash += sign * Hash64.pair(name.hash, Hash64.of(value, value.length));
        heapBytes += (long) sign * (HeapCost.ofMember(field.name) + HeapCost.ofMember(value));
        longest = Math.max(longest, Math.max(name.length, value.length));
    }

    @Override
    void writeTo(DataOutputStream out) throws IOException {
        fields.writeTo(out, field -> {
            write(out, field.name);
            write(out, field.value);
        });
    }

    static HashValue readFrom(DataInputStream in) throws IOException {
        HashValue hash = new HashValue();
        Name name = new Name();
        for (int left = hash.fields.readFrom(in); left > 0; left--) {
            Field field = new Field(readBytes(in), readBytes(in));
            hash.fields.addNext(name.wrap(field.name), field);
            hash.count(name, field, 1);
        }
        return hash;
    }
}
