package io.balsa.redis.store;

/** The operations on hashes. */
final class Hashes {
    private final RequestReader request;
    private final Answer answer;
    private final Target<HashValue> target;
    private final Name field = new Name();

    Hashes(KeyTable table, RequestReader request, Answer answer) {
        this.request = request;
        this.answer = answer;
        this.target = new Target<>(table, request, answer, new HashValue());
    }

    void write(byte operation) {
        switch (operation) {
            case Operation.HASH_SET -> set();
            case Operation.HASH_DELETE -> target.removeListed(field, HashValue::remove, "hdel");
            case Operation.HASH_ADD -> add();
            default -> answer.put(Result.MALFORMED);
        }
        target.release();
    }

    void read(byte operation) {
        switch (operation) {
            case Operation.HASH_GET -> get();
            case Operation.HASH_GET_MANY -> getMany();
            case Operation.HASH_GET_ALL -> getAll();
            case Operation.HASH_LENGTH -> length();
            default -> answer.put(Result.MALFORMED);
        }
        target.release();
    }

    private void set() {
        boolean ifAbsent = (request.readByte() & Operation.IF_ABSENT) != 0;
        target.readKey();
        int count = request.readList(2);
        if (answer.refusedUnless(count > 0) || target.isRefused()) {
            return;
        }
        long added = 0;
        boolean isChanged = false;
        HashValue hash = target.toChange();
        for (int i = 0; i < count; i++) {
            field.read(request);
            byte[] value = request.readBytes();
            if (!ifAbsent || hash.get(field) == null) {
                added += hash.put(field, value) ? 1 : 0;
                isChanged = true;
            }
        }
        if (isChanged) {
            target.changed("hset");
        }
        answer.putInteger(added);
    }

    private void add() {
        long delta = request.readLong();
        target.readKey();
        field.read(request);
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        byte[] value = target.value().get(field);
        if (value != null && !Decimal.isLong(value, 0, value.length)) {
            answer.put(Result.FIELD_NOT_AN_INTEGER);
            return;
        }
        long old = value == null ? 0 : Decimal.parse(value, 0, value.length);
        long sum = old + delta;
        if (((old ^ sum) & (delta ^ sum)) < 0) {
            answer.put(Result.OVERFLOW);
            return;
        }
        target.toChange().put(field, Decimal.toBytes(sum));
        target.changed("hincrby");
        answer.putInteger(sum);
    }

    private void get() {
        target.readKey();
        field.read(request);
        if (!answer.refusedUnless(request.isComplete()) && !target.isRefused()) {
            answer.putBytesOrNil(target.value().get(field));
        }
    }

    private void length() {
        target.readKey();
        field.read(request);
        if (!answer.refusedUnless(request.isComplete()) && !target.isRefused()) {
            byte[] value = target.value().get(field);
            answer.putInteger(value == null ? 0 : value.length);
        }
    }

    private void getMany() {
        target.readKey();
        int count = request.readList(1);
        if (answer.refusedUnless(count > 0) || target.isRefused()) {
            return;
        }
        HashValue hash = target.value();
        answer.beginList();
        boolean fits = true;
        for (int i = 0; i < count && fits; i++) {
            fits = answer.addIfFits(hash.get(field.read(request)));
        }
        answer.putWholeList();
    }

    private void getAll() {
        int flags = request.readByte();
        target.readKey();
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        boolean names = (flags & Operation.NAMES) != 0;
        boolean values = (flags & Operation.VALUES) != 0;
        answer.beginList();
        target.value()
                .forEach((found, order) ->
                        (!names || answer.addIfFits(found.name())) && (!values || answer.addIfFits(found.value())));
        answer.putWholeList();
    }
}
