package io.balsa.redis.store;

import io.balsa.redis.tree.Visitor;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/** The members of a set. */
final class SetValue extends Collected {
    private final Members<byte[]> members;

    SetValue() {
        this(new Members<>());
    }

    private SetValue(Members<byte[]> members) {
        this.members = members;
    }

    @Override
    ValueType type() {
        return ValueType.SET;
    }

    @Override
    int size() {
        return members.size();
    }

    @Override
    SetValue copy() {
        SetValue copy = new SetValue(members.copy());
        copy.countAs(this);
        return copy;
    }

    boolean contains(Name name) {
        return members.find(name) >= 0;
    }

    /** @return whether it was not there */
    boolean add(Name name) {
        int at = members.find(name);
        if (at >= 0) {
            return false;
        }
        members.add(at, name, name.toByteArray());
        added(name);
        return true;
    }

    /** @return whether it was there */
    boolean remove(Name name) {
        int at = members.find(name);
        if (at >= 0) {
            remove(at);
        }
        return at >= 0;
    }

    byte[] get(int at) {
        return members.get(at);
    }

    byte[] remove(int at) {
        byte[] removed = members.remove(at);
        contentHash -= Hash64.mix(Hash64.of(removed, removed.length));
        heapBytes -= HeapCost.ofMember(removed);
        return removed;
    }

    @Override
    Members<byte[]> named() {
        return members;
    }

    void forEach(Visitor<byte[]> visitor) {
        members.forEach(visitor);
    }

    private void added(Name name) {
        contentHash += Hash64.mix(name.hash);
        heapBytes += HeapCost.ofMember(name.length);
        longest = Math.max(longest, name.length);
    }

    @Override
    void writeTo(DataOutputStream out) throws IOException {
        members.writeTo(out, member -> write(out, member));
    }

    static SetValue readFrom(DataInputStream in) throws IOException {
        SetValue set = new SetValue();
        Name name = new Name();
        for (int left = set.members.readFrom(in); left > 0; left--) {
            byte[] member = readBytes(in);
            set.members.addNext(name.wrap(member), member);
            set.added(name);
        }
        return set;
    }
}
