-- Row security policies make each statement sleep once, so that the queries need no change.
CREATE ROLE clinic LOGIN IN ROLE pg_read_all_data, pg_write_all_data;
CREATE FUNCTION takes(median_ms float8) RETURNS bool LANGUAGE sql
RETURN work(median_ms * exp(0.5 * sqrt(-2 * ln(1 - random())) * cos(2 * pi() * random()))) = 'ok';
CREATE DATABASE appointments;
CREATE DATABASE patients;

\connect appointments
CREATE TABLE doctor (id bigint PRIMARY KEY, name text, slots_per_day int);
CREATE TABLE appointment (
    id bigserial PRIMARY KEY, doctor_id bigint REFERENCES doctor, patient_id bigint, day date, slot int, coverage text
);
CREATE INDEX ON appointment (doctor_id, day);
INSERT INTO doctor SELECT id, 'Doctor ' || id, 16 FROM generate_series(1, 100) id;
INSERT INTO appointment (doctor_id, patient_id, day, slot, coverage)
SELECT id, id, '2030-03-04', slot, 'COVERED' FROM doctor, generate_series(0, 10, 2) slot;
ALTER TABLE doctor ENABLE ROW LEVEL SECURITY;
ALTER TABLE appointment ENABLE ROW LEVEL SECURITY;
CREATE POLICY reads ON doctor FOR SELECT USING ((SELECT takes(12)));
CREATE POLICY reads ON appointment FOR SELECT USING (day > '2030-03-04' OR (SELECT takes(70)));
CREATE POLICY writes ON appointment FOR INSERT WITH CHECK ((SELECT takes(30)));

\connect patients
CREATE TABLE patient (id bigint PRIMARY KEY, name text, insurer text);
INSERT INTO patient SELECT id, 'Patient ' || id, 'Insurer ' || id % 7 FROM generate_series(1, 100) id;
ALTER TABLE patient ENABLE ROW LEVEL SECURITY;
CREATE POLICY reads ON patient FOR SELECT USING ((SELECT takes(25)));
