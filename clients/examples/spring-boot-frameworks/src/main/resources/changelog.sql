--liquibase formatted sql

--changeset orders:1
CREATE TABLE invoice (id INT PRIMARY KEY, fence BIGINT NOT NULL);
